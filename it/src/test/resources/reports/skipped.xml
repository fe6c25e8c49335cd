<?xml version="1.0" encoding="UTF-8"?>
<testsuite xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:noNamespaceSchemaLocation="https://maven.apache.org/surefire/maven-surefire-plugin/xsd/surefire-test-report.xsd" version="3.0.2" name="example.SwitchTest" time="0.214" tests="4" errors="0" skipped="3" failures="0">
  <testcase name="passes" classname="example.SwitchTest" time="0.075"/>
  <testcase name="boots" classname="example.SwitchTest" time="0.0">
    <skipped message="make kernel"/>
  </testcase>
  <testcase name="drops" classname="example.SwitchTest" time="0.0">
    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: needs the program ovs-vswitchd
	at org.junit.jupiter.api.Assumptions.throwAssumptionFailed(Assumptions.java:321)
	at org.junit.jupiter.api.Assumptions.assumeTrue(Assumptions.java:120)
	at example.SwitchTest.drops(SwitchTest.java:3)
]]></skipped>
  </testcase>
  <testcase name="forwards" classname="example.SwitchTest" time="0.0">
    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: needs the program ovs-vswitchd
	at org.junit.jupiter.api.Assumptions.abort(Assumptions.java:300)
	at example.SwitchTest.forwards(SwitchTest.java:3)
]]></skipped>
  </testcase>
</testsuite>
