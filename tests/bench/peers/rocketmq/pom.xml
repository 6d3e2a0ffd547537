<?xml version="1.0" encoding="UTF-8"?>
<!-- Only resolves what Apache RocketMQ 5.5.0's broker and nameserver have on their class path, into target/lib, for
     benchmarks and system tests. It has no parent on purpose: RingMQ's managed versions must not reach a peer. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringmq</groupId>
  <artifactId>ringmq-bench-peer-rocketmq</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>RingMQ :: bench :: peers :: rocketmq</name>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-broker</artifactId><version>5.5.0</version></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-namesrv</artifactId><version>5.5.0</version></dependency>
    <!-- RocketMQ's distribution has it on the class path of every server, through its proxy; with it they speak TLS by BoringSSL. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>2.0.53.Final</version></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Named so that `mvn spotless:apply` finds it in every module; there is nothing to format here. -->
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
