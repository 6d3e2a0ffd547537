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
  <artifactId>ringmq-testing</artifactId>
  <name>RingMQ :: testing</name>
  <description>A ring for the tests of an application, with a JUnit 5 extension</description>

  <properties>
    <ringmq.internal>false</ringmq.internal>
    <!-- The oldest version that the extension supports. -->
    <junit.version>5.9.3</junit.version>
  </properties>

  <dependencies>
    <!-- The fork of RocksDB that RocketMQ's client 5.3 brings. It stands first, as it does in an application with that client. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-rocksdb</artifactId><version>1.0.2</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The broker's largest dependency. All others are inside this JAR, where they cannot conflict with the application's libraries. -->
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-client</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- Listed only so that they are built first. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-opentelemetry</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-testing-server</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>server/target/lib</directory>
        <targetPath>io/ringmq/testing/server</targetPath>
        <excludes><exclude>rocksdbjni-*</exclude></excludes>
      </resource>
      <resource>
        <directory>server/target</directory>
        <targetPath>io/ringmq/testing/server</targetPath>
        <includes><include>ringmq-testing-server-${project.version}.jar</include></includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <!-- After package, because the servers are in the JAR only. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests see the SDK as applications get it. -->
          <classpathDependencyExcludes>
            <exclude>io.ringmq.internal:ringmq-client</exclude>
            <exclude>io.ringmq:ringmq-remoting</exclude>
            <exclude>io.netty:*</exclude>
            <exclude>com.fasterxml.jackson.core:*</exclude>
          </classpathDependencyExcludes>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
