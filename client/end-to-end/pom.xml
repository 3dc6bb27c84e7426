<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenure</groupId>
    <artifactId>tenure</artifactId>
    <version>0.12.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>end-to-end</artifactId>
  <name>Tenure end-to-end tests</name>
  <description>Tests kv and the SDK against real nodes, and nodes as processes.</description>

  <properties>
    <!-- The tests whose nodes run inside their JVM mostly wait for them. -->
    <in-process.forks>3</in-process.forks>
    <!-- This module has no jar. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>bench</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>bench</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>node</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- kv lock handles signals with JLine. -->
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For TestCertificates. -->
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <!-- Tests run in parallel only if their class opts in. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
            </configurationParameters>
          </properties>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <forkCount>${in-process.forks}</forkCount>
            </configuration>
          </execution>
          <!-- Tests that start nodes as processes need their jar, which the phase `package` makes. -->
          <execution>
            <id>processes</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <includes>
                <include>**/${packaged.tests}.java</include>
              </includes>
              <runOrder>alphabetical</runOrder>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <in-process.forks>4</in-process.forks>
      </properties>
    </profile>
  </profiles>
</project>
