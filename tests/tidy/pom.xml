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
  <artifactId>ringmq-tidy</artifactId>
  <name>RingMQ :: tidy</name>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-opentelemetry</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-examples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-training</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-chaos</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Its classes are analyzed, not run, so the clients that it is compiled against are excluded. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-bench-load</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <!-- Listed only so that it is built first: its published POM is checked. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-client</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

</project>
