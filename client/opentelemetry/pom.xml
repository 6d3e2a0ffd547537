<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-opentelemetry</artifactId>
  <name>RingMQ :: opentelemetry</name>
  <description>OpenTelemetry traces and metrics for the SDK of RingMQ</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <ringmq.internal>false</ringmq.internal>
  </properties>

  <dependencies>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version></dependency>
    <!-- An application has these classes from ringmq-client. -->
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><version>${opentelemetry.version}</version><scope>test</scope></dependency>
  </dependencies>
</project>
