<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>heddle</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>southbound-openflow</artifactId>
  <packaging>bundle</packaging>
  <name>Heddle :: southbound OpenFlow</name>

  <properties>
    <!-- These tests mostly wait for switches, and the modules after this one wait for them. -->
    <unit.classes>8</unit.classes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>logical-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>flow-compiler</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.opendaylight.openflowplugin.openflowjava</groupId>
      <artifactId>openflow-protocol-impl</artifactId>
      <version>${openflowjava.version}</version>
      <!-- For parts of the library that Heddle does not use. -->
      <exclusions>
        <exclusion>
          <groupId>org.opendaylight.infrautils</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>tech.pantheon.triemap</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-resolver</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-transport-classes-epoll</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only the component class uses OSGi. -->
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>logical-model</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Parser of packet test files. -->
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>flow-compiler</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.felix</groupId>
        <artifactId>maven-bundle-plugin</artifactId>
        <configuration>
          <instructions>
            <_noimportjava>true</_noimportjava>
            <Private-Package>io.heddle.openflow.*</Private-Package>
            <Export-Package>io.heddle.openflow</Export-Package>
            <Embed-Dependency>${bundle.embed}</Embed-Dependency>
            <Embed-Transitive>true</Embed-Transitive>
            <!-- Ignores annotations in embedded libraries. -->
            <_bundleannotations>io.heddle.*</_bundleannotations>
            <_dsannotations>io.heddle.*</_dsannotations>
            <_metatypeannotations>io.heddle.*</_metatypeannotations>
            <Import-Package>${bundle.imports}</Import-Package>
            <!-- Services that the component class registers in code. -->
            <Provide-Capability>
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.openflow.OpenflowSessions"
            </Provide-Capability>
          </instructions>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
