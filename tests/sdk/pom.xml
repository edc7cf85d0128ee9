<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>querator-sdk-tests</artifactId>
  <name>Querator :: tests/sdk</name>

  <properties>
    <hibernate.version>7.4.17.Final</hibernate.version>
    <lombok.version>1.18.48</lombok.version>
    <oldest-jackson.version>3.1.3</oldest-jackson.version>
    <spring.version>7.1.0</spring.version>
  </properties>

  <dependencies>
    <!-- Only for the order: leases of seconds must not share the processors with other modules' tests. -->
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-packaging</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For its cluster and its links. It brings the node. -->
    <dependency>
      <groupId>io.querator</groupId>
      <artifactId>querator-chaos-tests</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- What a collector is sent. -->
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>${opentelemetry-proto.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- For JavaLibrariesIT. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-orm</artifactId>
      <version>${spring.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <version>${spring.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hibernate.orm</groupId>
      <artifactId>hibernate-core</artifactId>
      <version>${hibernate.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Helidon's list names versions of these two that are too old for Hibernate. -->
    <dependency>
      <groupId>org.jboss.logging</groupId>
      <artifactId>jboss-logging</artifactId>
      <version>3.6.1.Final</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.persistence</groupId>
      <artifactId>jakarta.persistence-api</artifactId>
      <version>3.2.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>none</phase>
          </execution>
          <!-- JavaValuesIT gives these to its own programs. -->
          <execution>
            <id>program-libraries</id>
            <goals>
              <goal>copy</goal>
            </goals>
            <phase>generate-test-resources</phase>
            <configuration>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <artifactItem>
                  <groupId>org.projectlombok</groupId>
                  <artifactId>lombok</artifactId>
                  <version>${lombok.version}</version>
                  <outputDirectory>${project.build.directory}/lombok</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>tools.jackson.core</groupId>
                  <artifactId>jackson-core</artifactId>
                  <version>${oldest-jackson.version}</version>
                  <outputDirectory>${project.build.directory}/oldest-jackson</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>tools.jackson.core</groupId>
                  <artifactId>jackson-databind</artifactId>
                  <version>${oldest-jackson.version}</version>
                  <outputDirectory>${project.build.directory}/oldest-jackson</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- All tests share one cluster. -->
          <forkCount>1</forkCount>
          <environmentVariables>
            <!-- Milliseconds until nodes send their spans. -->
            <OTEL_BSP_SCHEDULE_DELAY>200</OTEL_BSP_SCHEDULE_DELAY>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
