<?xml version="1.0" encoding="UTF-8"?>
<features name="heddle-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <feature name="heddle" version="${project.version}" description="Heddle, an SDN controller for Open vSwitch">
    <feature prerequisite="true">scr</feature>
    <feature>ssh</feature>
    <bundle dependency="true">mvn:com.google.protobuf/protobuf-java/${protobuf.version}</bundle>
    <bundle dependency="true">mvn:org.jspecify/jspecify/1.0.1</bundle>
    <bundle dependency="true">mvn:io.vavr/vavr/${vavr.version}</bundle>
    <bundle dependency="true">mvn:com.github.seancfoley/ipaddress/${ipaddress.version}</bundle>
    <bundle dependency="true">mvn:org.snakeyaml/snakeyaml-engine/${snakeyaml.engine.version}</bundle>
    <bundle dependency="true">mvn:org.antlr/antlr4-runtime/${antlr.version}</bundle>
    <bundle dependency="true">mvn:dnsjava/dnsjava/${dnsjava.version}</bundle>
    <bundle dependency="true">mvn:com.google.guava/guava/${guava.version}</bundle>
    <bundle dependency="true">mvn:com.google.guava/failureaccess/1.0.3</bundle>
    <bundle start-level="80">mvn:io.heddle/logical-model/${project.version}</bundle>
    <bundle start-level="80">mvn:io.heddle/flow-compiler/${project.version}</bundle>
    <bundle start-level="80">mvn:io.heddle/northbound/${project.version}</bundle>
    <bundle start-level="80">mvn:io.heddle/southbound-openflow/${project.version}</bundle>
    <bundle start-level="80">mvn:io.heddle/southbound-ovsdb/${project.version}</bundle>
    <bundle start-level="80">mvn:io.heddle/karaf-features/${project.version}</bundle>
  </feature>
  <feature name="heddle-kubernetes" version="${project.version}" description="Heddle as the network of Kubernetes">
    <feature>heddle</feature>
    <bundle start-level="80">mvn:io.heddle/northbound-kubernetes/${project.version}</bundle>
  </feature>
</features>
