<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that uses an Apache RocketMQ client and runs its tests against a ring. See also ../application. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>shop</groupId>
  <artifactId>rocketmq-shop</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <ringmq.version>0.5.0</ringmq.version>
    <ringmq.repository>file:///opt/ringmq-maven</ringmq.repository>
  </properties>

  <repositories>
    <repository><id>ringmq</id><url>${ringmq.repository}</url></repository>
  </repositories>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>4.9.8</version></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-testing</artifactId><version>${ringmq.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>5.9.3</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
