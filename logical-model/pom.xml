<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>heddle</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>logical-model</artifactId>
  <packaging>bundle</packaging>
  <name>Heddle :: logical model</name>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vavr</groupId>
      <artifactId>vavr</artifactId>
    </dependency>
    <!-- Persistent hash maps that a transaction can change in place. -->
    <dependency>
      <groupId>org.jetbrains.kotlinx</groupId>
      <artifactId>kotlinx-collections-immutable-jvm</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.seancfoley</groupId>
      <artifactId>ipaddress</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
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
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>compile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.felix</groupId>
        <artifactId>maven-bundle-plugin</artifactId>
        <configuration>
          <instructions>
            <_noimportjava>true</_noimportjava>
            <!-- These libraries are not bundles, and only this module uses them. -->
            <Embed-Dependency>kotlinx-collections-immutable-jvm|kotlin-stdlib</Embed-Dependency>
            <Embed-Transitive>true</Embed-Transitive>
            <!-- Ignores annotations in embedded libraries. Those of Kotlin refer to each other, and take a minute to follow. -->
            <_bundleannotations>io.heddle.*</_bundleannotations>
            <Import-Package>${bundle.imports}</Import-Package>
            <!-- Services that the component class registers in code. -->
            <Provide-Capability>
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.wiring.Boards",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.problem.Problems",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.progress.Progress",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.activity.Readiness",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.problem.MatchCheck",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.activity.LossyTunnels",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.observation.Observations",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.analysis.Reachability",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.analysis.AccessAnalysis",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.bgp.Announcements",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.tls.ListenerTls"
            </Provide-Capability>
          </instructions>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
