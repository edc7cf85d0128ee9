<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>querator-cli</artifactId>
  <name>Querator :: cli</name>

  <dependencies>
    <!-- For the embedded PostgreSQL alone, see ArchitectureTest. -->
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-webhook</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <!-- Latencies of the bench. -->
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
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
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
