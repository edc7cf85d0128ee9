<?xml version="1.0" encoding="UTF-8"?>
<!-- workspace.py copies this file into the release's sources, so that one Maven run resolves the tools and the
     dependencies of the release's Java programs. It is not part of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.querator</groupId>
  <artifactId>querator-compatibility-tools</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>client</module>
    <module>sdk/spring-boot</module>
    <module>examples/spring-boot</module>
    <module>examples/outbox/spring-jpa</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>0.27.0</version>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-console-standalone</artifactId>
      <version>6.1.3</version>
    </dependency>
  </dependencies>
</project>
