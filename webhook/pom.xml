<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>querator-webhook</artifactId>
  <name>Querator :: webhook</name>

  <dependencies>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-client</artifactId>
    </dependency>
  </dependencies>
</project>
