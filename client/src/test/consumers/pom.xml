<?xml version="1.0" encoding="UTF-8"?>
<!--
  Sample applications. SdkConsumersIT copies them, and builds them against the packaged SDK. Their libraries are old on
  purpose, so that they conflict with the versions inside the SDK.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>consumers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>spring-boot</module>
    <module>lettuce</module>
    <module>protobuf</module>
  </modules>
</project>
