<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of the broker and nameserver of Apache RocketMQ 4.9, for system tests. Maven Central has the client of 4.9.8, but the
     servers only up to 4.9.7. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq-stock-client</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../system-tests/stock-client/pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-bench-peer-rocketmq-4.9</artifactId>
  <packaging>pom</packaging>
  <name>RingMQ :: bench :: peers :: rocketmq-4.9</name>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-broker</artifactId><version>4.9.7</version></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-namesrv</artifactId><version>4.9.7</version></dependency>
  </dependencies>

  <build>
    <plugins><plugin><artifactId>maven-dependency-plugin</artifactId></plugin></plugins>
  </build>
</project>
