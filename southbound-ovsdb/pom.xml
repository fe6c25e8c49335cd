<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>heddle</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>southbound-ovsdb</artifactId>
  <packaging>bundle</packaging>
  <name>Heddle :: southbound OVSDB</name>

  <dependencies>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>logical-model</artifactId>
    </dependency>
    <!-- Excludes what only the library's connection service needs, which Heddle does not use. -->
    <dependency>
      <groupId>org.opendaylight.ovsdb</groupId>
      <artifactId>library</artifactId>
      <version>${ovsdb.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.opendaylight.aaa</groupId>
          <artifactId>aaa-cert</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-transport-native-epoll</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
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
            <Private-Package>io.heddle.ovsdb.*</Private-Package>
            <Export-Package>io.heddle.ovsdb</Export-Package>
            <Embed-Dependency>${bundle.embed}</Embed-Dependency>
            <Embed-Transitive>true</Embed-Transitive>
            <!-- Ignores annotations in embedded libraries. -->
            <_bundleannotations>io.heddle.*</_bundleannotations>
            <_dsannotations>io.heddle.*</_dsannotations>
            <_metatypeannotations>io.heddle.*</_metatypeannotations>
            <Import-Package>${bundle.imports}</Import-Package>
            <!-- Services that the component class registers in code. -->
            <Provide-Capability>
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.ovsdb.OvsdbHosts"
            </Provide-Capability>
          </instructions>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
