<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>greetings</artifactId>
  <version>1</version>

  <repositories>
    <repository>
      <id>querator</id>
      <url>file://${env.ROOT}/target/packages/maven</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-client</artifactId>
      <version>${querator.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
