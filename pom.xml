<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.heddle</groupId>
  <artifactId>heddle</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Heddle</name>
  <description>An SDN controller for Open vSwitch</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>logical-model</module>
    <module>flow-compiler</module>
    <module>northbound</module>
    <module>southbound-openflow</module>
    <module>southbound-ovsdb</module>
    <module>karaf-features</module>
    <module>distribution</module>
    <module>it</module>
  </modules>

  <properties>
    <!-- Heddle's version, with -dev between releases. Change it with it/release/set-version. -->
    <revision>0.5.0-dev</revision>
    <!-- Atomix reads private fields in these packages. Java 24 and later would warn of native libraries and Unsafe. -->
    <test.jvm>-Xmx1500m --add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow</test.jvm>
    <!-- Unit tests are too short for better compilers and collectors to pay off. Most objects live only for a moment, so
      a larger young generation saves collections. Large pages save page faults, and verifying classes takes a fifth of a
      start. The check of registers (Liveness) needs a deep stack. -->
    <unit.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Xmn300m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Xss16m</unit.jvm>
    <!-- The number of test classes that run at the same time in one module. -->
    <unit.classes>4</unit.classes>
    <!-- Ends a unit test that hangs. It is no bound on the product's speed. -->
    <unit.limit>30m</unit.limit>
    <!-- The tags of the unit tests to run; empty for all. -->
    <unit.groups/>
    <!-- The tags of the unit tests to leave out; DEPTH=quick sets it. -->
    <unit.skipped/>
    <!-- A Java agent for the unit tests; "make coverage" sets it. -->
    <unit.agent/>
    <!-- The tests *IT need root and many programs. They run with -DskipITs=false, or if -Dit.test names some. -->
    <skipITs>true</skipITs>
    <!-- -Dit.test usually names a class of a later module. -->
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <!-- For protoc and native libraries. Profiles set them, because IDEs do not run a Maven extension that would. -->
    <native.system>linux</native.system>
    <native.processor>x86_64</native.processor>
    <!-- The tags of the tests *IT to leave out; "make test-hosts" sets it. -->
    <it.skipped/>
    <!-- Warnings that Java 17 does not have, and that the profiles below turn off. -->
    <lint.newer/>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <antlr.version>4.13.2</antlr.version>
    <!-- With it, update the texts in distribution/src/main/assembly/licenses; they are those of AWS-LC 1.47.0. -->
    <corretto.crypto.version>2.5.0</corretto.crypto.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <jdd.version>108</jdd.version>
    <atomix.version>3.1.12</atomix.version>
    <fabric8.version>8.0.0</fabric8.version>
    <grpc.version>1.86.0</grpc.version>
    <google.common.protos.version>2.85.0</google.common.protos.version>
    <guava.version>33.8.0-jre</guava.version>
    <jackson.version>2.23.1</jackson.version>
    <!-- For fabric8. -->
    <jackson3.version>3.2.4</jackson3.version>
    <karaf.version>4.4.10</karaf.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- Micrometer's. -->
    <prometheus.version>1.10.0</prometheus.version>
    <netty.version>4.1.142.Final</netty.version>
    <openflowjava.version>0.16.3</openflowjava.version>
    <ovsdb.version>1.12.0</ovsdb.version>
    <protobuf.version>4.37.1</protobuf.version>
    <vavr.version>1.0.1</vavr.version>
    <immutable.collections.version>0.5.2</immutable.collections.version>
    <ipaddress.version>5.6.2</ipaddress.version>
    <picocli.version>4.7.7</picocli.version>
    <gson.version>2.15.0</gson.version>
    <snakeyaml.engine.version>3.2</snakeyaml.engine.version>
    <slf4j.version>1.7.36</slf4j.version>
    <osgi.annotation.version>8.1.0</osgi.annotation.version>
    <osgi.core.version>8.0.0</osgi.core.version>
    <osgi.component.version>1.5.1</osgi.component.version>

    <!-- Newer versions than Karaf's own; see distribution/src/main/karaf/replacements.xml. -->
    <bouncycastle.version>1.87</bouncycastle.version>
    <jansi.version>2.4.3</jansi.version>
    <jline.version>3.30.17</jline.version>
    <pax.logging.version>2.3.5</pax.logging.version>
    <pax.url.version>2.7.1</pax.url.version>
    <sshd.version>2.20.1</sshd.version>

    <!-- Newer versions than Atomix's own. -->
    <commons.lang.version>3.22.0</commons.lang.version>
    <kryo.version>4.0.3</kryo.version>

    <!-- For bundles that embed their libraries as jars, because some libraries are not bundles and others
         require different versions than those that work here. bundle.embed excludes libraries that the
         bundles share or do not need, and bundle.imports lists all packages that may come from the container. -->
    <bundle.embed>*;scope=compile|runtime;artifactId=!logical-model|flow-compiler|protobuf-java|guava|failureaccess|listenablefuture|vavr|vavr-match|kotlinx-collections-immutable-jvm|kotlin-stdlib|antlr4-runtime|dnsjava|jdd|jspecify|ipaddress|slf4j-api|picocli|grpc-context|checker-qual|error_prone_annotations|j2objc-annotations|jsr305|animal-sniffer-annotations|annotations</bundle.embed>
    <bundle.imports>
      io.heddle.*,
      com.google.common.*,
      com.google.protobuf,
      inet.ipaddr.*,
      io.vavr.*,
      org.osgi.*,
      org.slf4j.*,
      javax.*;resolution:=optional,
      org.w3c.dom.*;resolution:=optional,
      org.xml.sax.*;resolution:=optional,
      sun.*;resolution:=optional,
      com.sun.*;resolution:=optional,
      !*
    </bundle.imports>

    <archunit.version>1.5.1</archunit.version>
    <record-builder.version>47</record-builder.version>
    <!-- The last version that runs on Java 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <junit.version>5.14.5</junit.version>
    <byte-buddy.version>1.18.17</byte-buddy.version>
    <jacoco.version>0.8.14</jacoco.version>
    <jazzer.version>0.30.0</jazzer.version>
    <fuzz.instrument>false</fuzz.instrument>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The libraries require a dozen versions of these, and modules of different versions are incompatible. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson3.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Generates methods that copy a record with one changed component. Not needed at run time. -->
      <dependency>
        <groupId>io.soabase.record-builder</groupId>
        <artifactId>record-builder-core</artifactId>
        <version>${record-builder.version}</version>
        <scope>provided</scope>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>logical-model</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>flow-compiler</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-member</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-bgp</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-ovn</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-migration</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>northbound-kubernetes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>southbound-openflow</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.heddle</groupId>
        <artifactId>southbound-ovsdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <!-- gRPC depends on the Android flavour, which lacks methods that Atomix calls. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${google.common.protos.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml.engine.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.atomix</groupId>
        <artifactId>atomix-raft</artifactId>
        <version>${atomix.version}</version>
        <exclusions>
          <!-- Heddle names its types; it does not let Atomix search the class path for them. -->
          <exclusion>
            <groupId>io.github.classgraph</groupId>
            <artifactId>classgraph</artifactId>
          </exclusion>
          <!-- For Atomix's own settings and transport, which Heddle replaces. -->
          <exclusion>
            <groupId>com.typesafe</groupId>
            <artifactId>config</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${commons.lang.version}</version>
      </dependency>
      <dependency>
        <groupId>com.esotericsoftware</groupId>
        <artifactId>kryo</artifactId>
        <version>${kryo.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vavr</groupId>
        <artifactId>vavr</artifactId>
        <version>${vavr.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.kotlinx</groupId>
        <artifactId>kotlinx-collections-immutable-jvm</artifactId>
        <version>${immutable.collections.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.seancfoley</groupId>
        <artifactId>ipaddress</artifactId>
        <version>${ipaddress.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.vahidi</groupId>
        <artifactId>jdd</artifactId>
        <version>${jdd.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.antlr</groupId>
        <artifactId>antlr4-runtime</artifactId>
        <version>${antlr.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.service.component.annotations</artifactId>
        <version>${osgi.component.version}</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>osgi.core</artifactId>
        <version>${osgi.core.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
        <scope>test</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
          <configuration>
            <!-- With -Dmaven.test.skip the jars of tests are empty. Maven still resolves the dependencies on them. -->
            <skip>false</skip>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.1.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <failOnWarning>true</failOnWarning>
            <compilerArgs>
              <!-- The cases of protoc's code fall through. Error Prone checks those of all other code. -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-fallthrough,-try${lint.newer}</arg>
              <arg>-parameters</arg>
              <!-- A source without a new class file would make each build compile all modules. -->
              <arg>-Xpkginfo:always</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>io.soabase.record-builder</groupId>
                <artifactId>record-builder-processor</artifactId>
                <version>${record-builder.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <!-- Tests have no annotations to process. -->
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <proc>none</proc>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.3</version>
          <configuration>
            <argLine>${test.jvm} ${unit.jvm} ${unit.agent}</argLine>
            <groups>${unit.groups}</groups>
            <excludedGroups>${unit.skipped}</excludedGroups>
            <!-- Tests expect the English messages of the C library, and pass UTF-8 to programs. -->
            <environmentVariables>
              <LANGUAGE>en</LANGUAGE>
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <!-- Runs several classes at a time in one process, because many tests mostly wait. Slow classes have an
                @Order, so that they start first. -->
              <configurationParameters>
                junit.jupiter.execution.timeout.default = ${unit.limit}
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${unit.classes}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${unit.classes}
              </configurationParameters>
            </properties>
            <systemPropertyVariables>
              <!-- Fuzzing needs instrumented classes; replaying its findings does not. -->
              <jazzer.hooks>${fuzz.instrument}</jazzer.hooks>
              <!-- heddlectl's own limits run in real time, so SilentServersIT tests them. -->
              <heddle.connect.seconds>120</heddle.connect.seconds>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.3</version>
          <configuration>
            <argLine>${test.jvm} ${unit.jvm}</argLine>
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <environmentVariables>
              <LANGUAGE>en</LANGUAGE>
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
            <excludedGroups>${it.skipped}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.felix</groupId>
          <artifactId>maven-bundle-plugin</artifactId>
          <version>6.0.0</version>
          <extensions>true</extensions>
        </plugin>
        <plugin>
          <groupId>org.apache.karaf.tooling</groupId>
          <artifactId>karaf-maven-plugin</artifactId>
          <version>${karaf.version}</version>
          <extensions>true</extensions>
        </plugin>
        <plugin>
          <groupId>org.antlr</groupId>
          <artifactId>antlr4-maven-plugin</artifactId>
          <version>${antlr.version}</version>
          <configuration>
            <visitor>false</visitor>
            <listener>false</listener>
            <treatWarningsAsErrors>true</treatWarningsAsErrors>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.xolstice.maven.plugins</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>0.6.1</version>
          <configuration>
            <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${native.system}-${native.processor}</protocArtifact>
            <!-- Otherwise each build writes the same sources again and compiles all modules. -->
            <checkStaleness>true</checkStaleness>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>2.44.5</version>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
            </includes>
            <!-- It also removes unused imports. -->
            <googleJavaFormat>
              <version>1.28.0</version>
            </googleJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mac</id>
      <activation>
        <os>
          <family>mac</family>
        </os>
      </activation>
      <properties>
        <native.system>osx</native.system>
      </properties>
    </profile>
    <profile>
      <id>arm</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <native.processor>aarch_64</native.processor>
      </properties>
    </profile>
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>env.DEPTH</name>
          <value>quick</value>
        </property>
      </activation>
      <properties>
        <unit.skipped>thorough</unit.skipped>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <skipITs>false</skipITs>
      </properties>
    </profile>
    <!-- The tools of "make coverage". -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <artifactItem>
                  <groupId>org.jacoco</groupId>
                  <artifactId>org.jacoco.agent</artifactId>
                  <version>${jacoco.version}</version>
                  <classifier>runtime</classifier>
                </artifactItem>
                <artifactItem>
                  <groupId>org.jacoco</groupId>
                  <artifactId>org.jacoco.cli</artifactId>
                  <version>${jacoco.version}</version>
                  <classifier>nodeps</classifier>
                </artifactItem>
              </artifactItems>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Code that builds with Java 17 must build with later versions, too. -->
    <profile>
      <id>java-21</id>
      <activation>
        <jdk>[21,23)</jdk>
      </activation>
      <properties>
        <lint.newer>,-this-escape,-lossy-conversions</lint.newer>
      </properties>
    </profile>
    <profile>
      <id>java-23</id>
      <activation>
        <jdk>[23,)</jdk>
      </activation>
      <properties>
        <lint.newer>,-this-escape,-lossy-conversions,-dangling-doc-comments</lint.newer>
      </properties>
    </profile>
    <!-- Spotless checks the format, and Error Prone looks for bugs while javac compiles. -Dlint.skip turns both off. -->
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>!lint.skip</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <!-- Java 21 needs this. -->
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>
                    -Xplugin:ErrorProne
                    -XepDisableWarningsInGeneratedCode
                    -XepExcludedPaths:.*/target/generated-sources/.*
                    <!-- Frames and messages are byte arrays; no code compares these records. -->
                    -Xep:ArrayRecordComponent:OFF
                    <!-- Durations that are compared with each other have the same unit. -->
                    -Xep:CanonicalDuration:OFF
                    <!-- The order of tables, fields and protocol states has a meaning. -->
                    -Xep:EnumOrdinal:OFF
                    <!-- It does not recognize that Set.of and records are immutable. -->
                    -Xep:ImmutableEnumChecker:OFF
                    <!-- If a name says enough, its comment has only @param or @throws. -->
                    -Xep:MissingSummary:OFF
                    <!-- Action inherits its records from one file per topic; code says Action.Ct. -->
                    -Xep:NonCanonicalType:OFF
                  </arg>
                </compilerArgs>
                <annotationProcessorPaths combine.children="append">
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <?m2e ignore?>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
