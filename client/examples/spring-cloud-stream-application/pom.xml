<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Cloud Stream application with the binder for RocketMQ, which tests itself with a ring. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.3.13</version>
    <relativePath/>
  </parent>
  <groupId>shop</groupId>
  <artifactId>stream-shop</artifactId>
  <version>1</version>

  <properties>
    <ringmq.version>0.5.0</ringmq.version>
    <ringmq.repository>file:///opt/ringmq-maven</ringmq.repository>
  </properties>

  <repositories>
    <repository><id>ringmq</id><url>${ringmq.repository}</url></repository>
  </repositories>

  <dependencies>
    <dependency><groupId>com.alibaba.cloud</groupId><artifactId>spring-cloud-starter-stream-rocketmq</artifactId><version>2023.0.3.3</version></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-testing</artifactId><version>${ringmq.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
