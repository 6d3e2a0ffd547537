<?xml version="1.0" encoding="UTF-8"?>
<!-- Only resolves what a user of the NATS client has on the class path, into target/lib, for the load generator. It has no
     parent on purpose: RingMQ's managed versions must not reach a peer's client. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringmq</groupId>
  <artifactId>ringmq-bench-client-nats</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>RingMQ :: bench :: client-nats</name>

  <dependencies>
    <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><version>2.20.5</version></dependency>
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
