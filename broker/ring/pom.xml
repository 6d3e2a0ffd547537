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
  <artifactId>ringmq-ring</artifactId>
  <name>RingMQ :: broker :: ring</name>

  <properties>
    <test.collector>Serial</test.collector>
  </properties>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-management</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Filters are compared with Apache RocketMQ's implementation, which needs Guava. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-filter</artifactId><version>5.5.0</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId><artifactId>guava</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The in-memory ring, which the tests of gRPC and of the process use. -->
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
