<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>querator-service</artifactId>
  <name>Querator :: service</name>

  <dependencies>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-queue</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The modules that follow wait for these tests, so they take two processors. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <!-- The tests of the API and of the node use its test doubles. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <excludes>
                <exclude>*.*</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Test dependencies belong here, so that a quick build does not download them. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.querator</groupId>
          <artifactId>querator-fixtures</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- For the test databases of tests/fixtures. -->
        <dependency>
          <groupId>de.bwaldvogel</groupId>
          <artifactId>mongo-java-server</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.testcontainers</groupId>
          <artifactId>testcontainers-postgresql</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
