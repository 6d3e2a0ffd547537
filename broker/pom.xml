<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>ringmq-broker</artifactId>
  <name>RingMQ :: broker</name>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-ring</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-grpc</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-console</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-management</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-store</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-ring</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cli</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- These tests start nodes and mostly wait, and the system tests wait for them. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>class-path</id></execution>
          <execution>
            <!-- RocksDB looks on java.library.path first; unpacking 17 MB with every start takes a third of a second. -->
            <id>native-library</id>
            <phase>package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>rocksdbjni</includeArtifactIds>
              <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so</includes>
              <outputDirectory>${project.build.directory}/native</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
