<?xml version="1.0" encoding="UTF-8"?>
<!-- JMH benchmarks of the pieces that every message passes; started by `scripts/bench jmh`. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-bench-jmh</artifactId>
  <name>RingMQ :: bench :: jmh</name>

  <properties>
    <jmh.version>1.37</jmh.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-broker</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
