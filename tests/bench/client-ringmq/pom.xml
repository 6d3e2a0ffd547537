<?xml version="1.0" encoding="UTF-8"?>
<!-- Only resolves what a user of our SDK has on the class path, into target/lib, for the load generator. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-bench-client-ringmq</artifactId>
  <packaging>pom</packaging>
  <name>RingMQ :: bench :: client-ringmq</name>

  <dependencies>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId></dependency>
    <!-- Without a configuration this logger prints little, whereas Logback prints everything. -->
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
