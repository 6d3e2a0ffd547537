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
  <artifactId>ringmq-chaos</artifactId>
  <name>RingMQ :: chaos</name>

  <dependencies>
    <dependency><groupId>io.ringmq.internal</groupId><artifactId>ringmq-client</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-cluster</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-examples</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-management</artifactId></dependency>
    <dependency><groupId>io.ringmq</groupId><artifactId>ringmq-remoting</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- gRPC is not managed by the parent: the stock clients of the tests keep the versions that they were released with. -->
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.version}</version>
      <exclusions>
        <!-- Annotations for compilers. -->
        <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- These need only what is named above. rocketmq-proto would bring an old gRPC with a Netty of its own. -->
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-protobuf-lite</artifactId><version>${grpc.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-proto</artifactId><version>${rocketmq-proto.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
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
