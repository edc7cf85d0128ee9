<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>querator-queue</artifactId>
  <name>Querator :: queue</name>

  <properties>
    <!-- The models repeat the same turns a million times. -->
    <test.jvm.compiler>-XX:+UseSerialGC</test.jvm.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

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
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit-junit5</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
