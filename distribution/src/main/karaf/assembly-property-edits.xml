<?xml version="1.0" encoding="UTF-8"?>
<property-edits xmlns="http://karaf.apache.org/tools/property-edits/1.0.0">
  <edits>
    <!-- Karaf's bundles call ConsoleSubject. -->
    <edit>
      <file>config.properties</file>
      <operation>extend</operation>
      <key>org.osgi.framework.bootdelegation</key>
      <value>io.heddle.launcher.subject</value>
    </edit>
    <!-- The features service removes its resolver hook for a moment when its configuration arrives, which happens on
         another thread. A bundle that is resolved at that moment never starts. So the features service starts last,
         after all bundles are resolved. DistributionIT checks the version in the file name. -->
    <edit>
      <file>startup.properties</file>
      <operation>put</operation>
      <key>reference:file:org/apache/karaf/features/org.apache.karaf.features.core/4.4.10/org.apache.karaf.features.core-4.4.10.jar</key>
      <value>90</value>
    </edit>
  </edits>
</property-edits>
