<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringmq</groupId>
    <artifactId>ringmq</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ringmq-system-tests</artifactId>
  <name>RingMQ :: system-tests</name>

  <dependencies>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-backup</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-chaos</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-examples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-raft-admin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>1.64.0</version><scope>test</scope></dependency>
    <dependency>
      <groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>4.11.3</version><scope>test</scope>
      <!-- Testcontainers brings the versions that it needs. -->
      <exclusions>
        <exclusion><groupId>commons-io</groupId><artifactId>commons-io</artifactId></exclusion>
        <exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion>
        <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Listed only so that its tests, which also start rings, end before these begin. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-testing</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- These are started as processes, so they are not on the class path. They are listed only so that they are built first. -->
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-backup-cli</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-broker</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-client</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-namesrv</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-programs</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-4.4</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-4.9.3</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-4.9</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-5.0</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-5.5</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-grpc-5.0</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-stock-client-grpc-5.2</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-bench-peer-rocketmq</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.ringmq</groupId><artifactId>ringmq-bench-peer-rocketmq-4.9</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Brokers and clients are started some hundred times; archives of their classes make that quicker. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
              <executable>tests/system-tests/archive-classes</executable>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After package, because the tests start the jars of the other modules. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Without the optimizing compiler, the default code cache is only 48 MiB. -->
          <argLine>-XX:TieredStopAtLevel=${test.compilerLevel} -XX:ReservedCodeCacheSize=240m</argLine>
          <systemPropertyVariables>
            <ringmq.home>${maven.multiModuleProjectDirectory}</ringmq.home>
            <ringmq.cluster.dir>${project.build.directory}/clusters</ringmq.cluster.dir>
            <ringmq.cluster.compilerLevel>1</ringmq.cluster.compilerLevel>
            <ringmq.process.startEveryMs>400</ringmq.process.startEveryMs>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Otherwise Testcontainers would pull images from a registry, to clean up and to find the address of containers. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
