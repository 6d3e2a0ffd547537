<?xml version="1.0" encoding="UTF-8"?>
<!-- The parent of the modules that resolve a stock client's class path into their target/lib. They do not inherit from RingMQ on purpose:
     its managed versions must not reach a stock client, and their libraries must not reach RingMQ. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringmq</groupId>
  <artifactId>ringmq-stock-client</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>RingMQ :: system-tests :: stock-client</name>

  <dependencyManagement>
    <dependencies>
      <!-- This is the only version that overrides the client's own choice, because it has fixes that the older versions lack. -->
      <dependency><groupId>com.alibaba</groupId><artifactId>fastjson</artifactId><version>1.2.84</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Named so that `mvn spotless:apply` finds it in every module; there is nothing to format here. -->
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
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
    </pluginManagement>
  </build>
</project>
