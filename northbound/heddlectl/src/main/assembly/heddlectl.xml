<?xml version="1.0" encoding="UTF-8"?>
<!-- One jar for all commands, with all dependencies of this module. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>heddlectl</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <containerDescriptorHandlers>
    <!-- gRPC finds its transports and name resolvers by these, and "migrate check" the compiler. -->
    <containerDescriptorHandler>
      <handlerName>metaInf-services</handlerName>
    </containerDescriptorHandler>
  </containerDescriptorHandlers>
  <dependencySets>
    <dependencySet>
      <outputDirectory/>
      <unpack>true</unpack>
      <unpackOptions>
        <excludes>
          <!-- These describe the single jars and bundles. -->
          <exclude>META-INF/MANIFEST.MF</exclude>
          <exclude>META-INF/INDEX.LIST</exclude>
          <exclude>META-INF/*.SF</exclude>
          <exclude>META-INF/*.DSA</exclude>
          <exclude>META-INF/*.RSA</exclude>
          <exclude>META-INF/maven/**</exclude>
          <exclude>META-INF/versions/**</exclude>
          <exclude>**/module-info.class</exclude>
          <exclude>*.jar</exclude>
          <exclude>OSGI-INF/**</exclude>
          <exclude>OSGI-OPT/**</exclude>
          <!-- heddlectl uses Java's own sockets, name resolution and cryptography. Fewer entries make each start faster. -->
          <exclude>META-INF/native/**</exclude>
          <exclude>META-INF/native-image/**</exclude>
          <exclude>META-INF/services/java.*</exclude>
          <exclude>META-INF/services/sun.*</exclude>
          <exclude>org/bouncycastle/crypto/*/*/**</exclude>
          <exclude>org/bouncycastle/math/**</exclude>
          <exclude>org/bouncycastle/pqc/**</exclude>
          <exclude>org/bouncycastle/*/provider/**</exclude>
        </excludes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
