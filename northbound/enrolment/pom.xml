<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>northbound-modules</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>northbound-enrolment</artifactId>
  <name>Heddle :: enrolment</name>

  <dependencies>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-messages</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-access</artifactId>
    </dependency>
    <!-- Writes certificates. The container provides it with its ssh feature, and heddlectl's jar includes it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- Members serve it to machines without the package heddle-host. -->
      <resource>
        <directory>../../distribution/src/host/program</directory>
        <targetPath>io/heddle/northbound/authority</targetPath>
      </resource>
    </resources>
    <plugins>
      <!-- For the tests of other modules. -->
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
    </plugins>
  </build>
</project>
