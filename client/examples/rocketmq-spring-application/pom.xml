<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Boot application with Apache's rocketmq-spring-boot-starter, which tests itself with a ring. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.6</version>
    <relativePath/>
  </parent>
  <groupId>shop</groupId>
  <artifactId>rocketmq-spring-shop</artifactId>
  <version>1</version>

  <properties>
    <ringmq.version>0.5.0</ringmq.version>
    <ringmq.repository>file:///opt/ringmq-maven</ringmq.repository>
  </properties>

  <repositories>
    <repository><id>ringmq</id><url>${ringmq.repository}</url></repository>
  </repositories>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-spring-boot-starter</artifactId><version>2.3.6</version></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-testing</artifactId><version>${ringmq.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
