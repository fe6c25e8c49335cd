<?xml version="1.0" encoding="UTF-8"?>
<!-- Newer versions of libraries in Karaf's features. The versions are in the top pom.xml. -->
<featuresProcessing xmlns="http://karaf.apache.org/xmlns/features-processing/v1.0.0">
  <bundleReplacements>
    <bundle originalUri="mvn:org.bouncycastle/bcprov-jdk18on/[0,99)" replacement="mvn:org.bouncycastle/bcprov-jdk18on/${bouncycastle.version}" mode="maven"/>
    <bundle originalUri="mvn:org.bouncycastle/bcpkix-jdk18on/[0,99)" replacement="mvn:org.bouncycastle/bcpkix-jdk18on/${bouncycastle.version}" mode="maven"/>
    <bundle originalUri="mvn:org.bouncycastle/bcutil-jdk18on/[0,99)" replacement="mvn:org.bouncycastle/bcutil-jdk18on/${bouncycastle.version}" mode="maven"/>
    <bundle originalUri="mvn:org.apache.sshd/sshd-osgi/[0,99)" replacement="mvn:org.apache.sshd/sshd-osgi/${sshd.version}" mode="maven"/>
    <bundle originalUri="mvn:org.apache.sshd/sshd-scp/[0,99)" replacement="mvn:org.apache.sshd/sshd-scp/${sshd.version}" mode="maven"/>
    <bundle originalUri="mvn:org.apache.sshd/sshd-sftp/[0,99)" replacement="mvn:org.apache.sshd/sshd-sftp/${sshd.version}" mode="maven"/>
    <bundle originalUri="mvn:org.fusesource.jansi/jansi/[0,99)" replacement="mvn:org.fusesource.jansi/jansi/${jansi.version}" mode="maven"/>
    <bundle originalUri="mvn:org.jline/jline/[0,99)" replacement="mvn:org.jline/jline/${jline.version}" mode="maven"/>
    <bundle originalUri="mvn:org.ops4j.pax.logging/pax-logging-api/[0,99)" replacement="mvn:org.ops4j.pax.logging/pax-logging-api/${pax.logging.version}" mode="maven"/>
    <bundle originalUri="mvn:org.ops4j.pax.logging/pax-logging-log4j2/[0,99)" replacement="mvn:org.ops4j.pax.logging/pax-logging-log4j2/${pax.logging.version}" mode="maven"/>
    <bundle originalUri="mvn:org.ops4j.pax.url/pax-url-aether/[0,99)" replacement="mvn:org.ops4j.pax.url/pax-url-aether/${pax.url.version}" mode="maven"/>
  </bundleReplacements>
</featuresProcessing>
