<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>northbound-modules</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>northbound</artifactId>
  <packaging>bundle</packaging>
  <name>Heddle :: northbound bundle</name>

  <dependencies>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-store</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-member</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-bgp</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-api</artifactId>
    </dependency>
    <!-- Writes certificates. The container provides it with its ssh feature, and heddlectl's jar includes it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
      <scope>provided</scope>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.felix</groupId>
        <artifactId>maven-bundle-plugin</artifactId>
        <configuration>
          <instructions>
            <_noimportjava>true</_noimportjava>
            <Private-Package>io.heddle.northbound.osgi,io.heddle.northbound.wiring</Private-Package>
            <Export-Package/>
            <_exportcontents>io.heddle.northbound.rowfile,io.heddle.northbound.failure,io.heddle.northbound.access,io.heddle.northbound.authority,io.heddle.northbound.http,io.heddle.northbound.page</_exportcontents>
            <Embed-Dependency>${bundle.embed}</Embed-Dependency>
            <Embed-Transitive>true</Embed-Transitive>
            <!-- Ignores annotations in embedded libraries. -->
            <_bundleannotations>io.heddle.*</_bundleannotations>
            <_dsannotations>io.heddle.*</_dsannotations>
            <_metatypeannotations>io.heddle.*</_metatypeannotations>
            <Import-Package>
              org.bouncycastle.asn1.*,
              org.bouncycastle.cert.*,
              org.bouncycastle.operator.*,
              ${bundle.imports}
            </Import-Package>
            <!-- Services that the component class registers in code. -->
            <Provide-Capability>
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.store.Store",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.cluster.MemberMessenger",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.counter.CounterReader",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.activity.ActivityReader",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.observation.ConnectionReader",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.cluster.Membership",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.cluster.Cluster",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.model.bgp.BgpState",
              osgi.service;objectClass:List&lt;String&gt;="io.heddle.northbound.access.AccessControl"
            </Provide-Capability>
          </instructions>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
