<?xml version="1.0" encoding="UTF-8"?>
<!-- The SDK as applications get it: client and remoting in one JAR, with a Netty and a Jackson of its own (docs/adr/0034). -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-client</artifactId>
  <name>RingMQ :: client :: shaded</name>
  <description>The SDK of RingMQ, for applications that send and consume messages</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <ringmq.internal>false</ringmq.internal>
  </properties>

  <dependencies>
    <!-- This is bundled in the JAR. It is optional, so that applications resolve neither it nor its libraries. -->
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId><optional>true</optional></dependency>
    <!-- Native code finds its classes by their names, so these two cannot be relocated. -->
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Otherwise the next build would take the shaded JAR for this module's own, and keep its old classes. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.ringmq*:*</include>
                  <include>io.netty:*</include>
                  <include>com.fasterxml.jackson.core:*</include>
                </includes>
              </artifactSet>
              <!-- Also renames Netty's system properties and loggers, so that those of the application do not apply. -->
              <relocations>
                <relocation><pattern>io.netty</pattern><shadedPattern>io.ringmq.shaded.io.netty</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>io.ringmq.shaded.com.fasterxml.jackson</shadedPattern></relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <!-- These files name the original classes, or would be read by the application's Netty as its own. -->
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Adds the sources for the source and Javadoc JARs. This runs after the compiler, which has nothing to compile here. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>add-source</goal></goals>
            <configuration>
              <sources><source>../src/main/java</source><source>../../remoting/src/main/java</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Their own modules check those sources. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration><skip>true</skip></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>io/ringmq/client/**/*.java</include>
            <include>io/ringmq/remoting/access/Credentials.java</include>
            <include>io/ringmq/remoting/body/MessageQueue.java</include>
            <include>io/ringmq/remoting/protocol/ResponseCode.java</include>
          </sourceFileIncludes>
          <!-- Excludes the code that is marked @Internal. -->
          <sourceFileExcludes>
            <exclude>io/ringmq/client/call/*.java</exclude>
            <exclude>io/ringmq/client/intercept/Interceptors.java</exclude>
            <exclude>io/ringmq/client/internal/*.java</exclude>
            <exclude>io/ringmq/client/*/*Interception.java</exclude>
            <exclude>io/ringmq/client/compression/CompressedBody.java</exclude>
            <exclude>io/ringmq/client/consumer/Start.java</exclude>
            <exclude>io/ringmq/client/consumer/StartOffsets.java</exclude>
            <exclude>io/ringmq/client/consumer/Subscription*.java</exclude>
            <exclude>io/ringmq/client/producer/*Sender.java</exclude>
            <exclude>io/ringmq/client/route/Nameservers.java</exclude>
            <exclude>io/ringmq/client/route/Routes.java</exclude>
            <exclude>io/ringmq/client/route/TopicRouting.java</exclude>
          </sourceFileExcludes>
          <!-- JDK 17's javadoc crashes on nested classes of files that are on its source path but are not to be documented. -->
          <additionalOptions><option>-sourcepath '${project.build.directory}'</option></additionalOptions>
        </configuration>
        <executions>
          <!-- A Javadoc error stops scripts/package, so the tests check for it first. -->
          <execution><id>check</id><phase>verify</phase><goals><goal>javadoc-no-fork</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
