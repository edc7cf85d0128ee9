<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.querator</groupId>
    <artifactId>querator</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>querator-protocol</artifactId>
  <name>Querator :: protocol</name>

  <properties>
    <!-- A library cannot choose the locale of its host. -->
    <errorprone.module.checks>-Xep:DefaultLocale:ERROR</errorprone.module.checks>
    <!-- These classes are published inside querator-client. -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protoc.version}</protoc>
          <sourceDirectories>
            <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
          </sourceDirectories>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- The generated messages are most of this module. They are compiled in a step of their own, so that a change to
           the other classes does not compile them again. QueratorProto changes with every change to the proto file. It
           is left to the second step, which therefore runs again whenever the messages have changed. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>messages</id>
            <goals>
              <goal>compile</goal>
            </goals>
            <phase>process-resources</phase>
            <configuration>
              <includes>
                <include>io/querator/client/message/*.java</include>
              </includes>
              <excludes>
                <exclude>**/QueratorProto.java</exclude>
              </excludes>
              <implicit>none</implicit>
              <compilerArgs combine.self="override"/>
              <annotationProcessorPaths combine.self="override"/>
            </configuration>
          </execution>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>%regex[io/querator/client/message/(?!QueratorProto\.java).*]</exclude>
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
          <groupId>com.squareup.wire</groupId>
          <artifactId>wire-schema-jvm</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.snakeyaml</groupId>
          <artifactId>snakeyaml-engine</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- For the sources of querator-client. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
