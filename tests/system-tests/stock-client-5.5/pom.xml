<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of an application that uses rocketmq-client 5.5.0. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq-stock-client</artifactId>
    <version>0.5.0</version>
    <relativePath>../stock-client/pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-stock-client-5.5</artifactId>
  <packaging>pom</packaging>
  <name>RingMQ :: system-tests :: stock-client-5.5</name>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>5.5.0</version></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-tools</artifactId><version>5.5.0</version></dependency>
  </dependencies>

  <build>
    <plugins><plugin><artifactId>maven-dependency-plugin</artifactId></plugin></plugins>
  </build>
</project>
