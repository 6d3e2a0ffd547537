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
  <artifactId>ringmq-simulation</artifactId>
  <name>RingMQ :: simulation</name>

  <properties>
    <test.collector>Serial</test.collector>
  </properties>

  <!-- All sources are tests. The dependencies have the default scope, so that scripts/simulate finds them in target/lib. -->
  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-ring</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-grpc</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId></dependency>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cli</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup</artifactId><type>test-jar</type></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>-Xmx${test.heap} -XX:+Use${test.collector}GC -XX:TieredStopAtLevel=${test.compilerLevel} ${test.options} @src/test/resources/deterministic.flags</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
