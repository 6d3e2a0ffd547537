<?xml version="1.0" encoding="UTF-8"?>
<!-- Only resolves what Apache RocketMQ 5.5.0's proxy has on its class path, into target/lib. Built on
     demand (profile peers). It has no parent on purpose: RingMQ's managed versions must not reach a peer. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringmq</groupId>
  <artifactId>ringmq-bench-peer-rocketmq-proxy</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>RingMQ :: bench :: peers :: rocketmq-proxy</name>

  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-proxy</artifactId><version>5.5.0</version></dependency>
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
