<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.heddle</groupId>
    <artifactId>heddle</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>it</artifactId>
  <packaging>jar</packaging>
  <name>Heddle :: integration tests</name>

  <properties>
    <failsafe.failIfNoSpecifiedTests>true</failsafe.failIfNoSpecifiedTests>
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
      <groupId>io.heddle</groupId>
      <artifactId>northbound</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>southbound-openflow</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>southbound-ovsdb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-kubernetes</artifactId>
    </dependency>
    <!-- Feeds objects to the watcher without an API server. -->
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-kubernetes</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- In-memory store. -->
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
    <!-- Comparison with ovsdb-server. -->
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-ovn</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- heddlectl runs in the tests' process. -->
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-heddlectl</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-enrolment</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-resources</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-store</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-bgp</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.heddle</groupId>
      <artifactId>northbound-api</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the TLS of many stand-ins, as fast as Open vSwitch's OpenSSL. -->
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <version>${corretto.crypto.version}</version>
      <classifier>${native.system}-${native.processor}</classifier>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Class data sharing works only with jars; see SharedClasses. -->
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- This module has no folder of classes, only an empty jar. -->
          <classesDirectory combine.self="override"/>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A plain "mvnw verify" ends with the list of the tests that it has left out. it/tools/test prints its own. -->
    <profile>
      <id>summary</id>
      <activation>
        <property>
          <name>!skipITs</name>
        </property>
      </activation>
      <properties>
        <build.start>${maven.build.timestamp}</build.start>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>summary</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${java.home}/bin/java" dir="${project.basedir}/.." taskname="tests">
                      <arg value="${project.build.testSourceDirectory}/io/heddle/it/scripts/RunSummary.java"/>
                      <arg value="."/>
                      <arg value="${build.start}"/>
                    </exec>
                    <echo taskname="tests" level="info">Classes *IT are left out unless -Dit.test names them: most need root and hosts. "make test-hosts" runs them.</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
