<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>ringmq-management</artifactId>
  <name>RingMQ :: management</name>
  <description>What brokers, nameservers and tools share and no application needs: access control, the HTTP port, logging</description>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- Only the modules that decompress message bodies declare these. -->
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><optional>true</optional></dependency>
    <!-- Its seeds and damaged inputs alone, which need nothing else of it. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId><type>test-jar</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
