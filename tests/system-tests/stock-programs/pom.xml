<?xml version="1.0" encoding="UTF-8"?>
<!-- Small programs around a stock RocketMQ client, started as processes of their own by the scripts and the system tests.
     One source set for every client version: compiled against the oldest, run on the class path of each. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-stock-programs</artifactId>
  <name>RingMQ :: system-tests :: stock-programs</name>

  <properties>
    <stock.oldest.version>4.9.8</stock.oldest.version>
  </properties>

  <dependencies>
    <!-- For compilation only. At run time the libraries come from one of the modules stock-client-*. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>${stock.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><version>${stock.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><version>${stock.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-acl</artifactId><version>${stock.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-tools</artifactId><version>${stock.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The newest release, for recall and priority. Tests do not use these features with older releases. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client-java</artifactId><version>5.2.2</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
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
