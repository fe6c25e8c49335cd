<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>heddle</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>northbound-modules</artifactId>
  <packaging>pom</packaging>
  <name>Heddle :: northbound</name>

  <modules>
    <module>messages</module>
    <module>access</module>
    <module>enrolment</module>
    <module>views</module>
    <module>resources</module>
    <module>client</module>
    <module>member</module>
    <module>store</module>
    <module>bgp</module>
    <module>ovn</module>
    <module>migration</module>
    <module>api</module>
    <module>heddlectl</module>
    <module>bundle</module>
    <module>kubernetes</module>
  </modules>

  <properties>
    <!-- Most of these tests wait for members of clusters. -->
    <unit.classes>6</unit.classes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>logical-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>logical-model</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>..</directory>
        <includes>
          <include>simplelogger.properties</include>
        </includes>
      </testResource>
    </testResources>
  </build>
</project>
