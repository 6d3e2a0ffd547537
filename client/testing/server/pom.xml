<?xml version="1.0" encoding="UTF-8"?>
<!-- The servers that ringmq-testing starts. They are embedded in its JAR, off the class path of the application under test. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-testing-server</artifactId>
  <name>RingMQ :: testing :: server</name>

  <dependencies>
    <!-- Logback would read the configuration of the application under test. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-broker</artifactId>
      <exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId>
      <exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
