<?xml version="1.0" encoding="UTF-8"?>
<testsuite xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:noNamespaceSchemaLocation="https://maven.apache.org/surefire/maven-surefire-plugin/xsd/surefire-test-report.xsd" version="3.0.2" name="example.PingTest" time="0.134" tests="3" errors="0" skipped="0" failures="1">
  <testcase name="alwaysFails" classname="example.PingTest" time="0.07">
    <failure message="never" type="org.opentest4j.AssertionFailedError"><![CDATA[org.opentest4j.AssertionFailedError: never
	at org.junit.jupiter.api.AssertionUtils.fail(AssertionUtils.java:38)
	at org.junit.jupiter.api.Assertions.fail(Assertions.java:138)
	at example.PingTest.alwaysFails(PingTest.java:6)
]]></failure>
    <rerunFailure message="never" type="org.opentest4j.AssertionFailedError">
      <stackTrace><![CDATA[org.opentest4j.AssertionFailedError: never
	at org.junit.jupiter.api.AssertionUtils.fail(AssertionUtils.java:38)
	at org.junit.jupiter.api.Assertions.fail(Assertions.java:138)
	at example.PingTest.alwaysFails(PingTest.java:6)
]]></stackTrace>
    </rerunFailure>
  </testcase>
  <testcase name="losesAPacket" classname="example.PingTest" time="0.018">
    <flakyFailure message="replies ==&gt; expected: &lt;10&gt; but was: &lt;9&gt;" type="org.opentest4j.AssertionFailedError">
      <stackTrace><![CDATA[org.opentest4j.AssertionFailedError: replies ==> expected: <10> but was: <9>
	at org.junit.jupiter.api.AssertionFailureBuilder.build(AssertionFailureBuilder.java:151)
	at org.junit.jupiter.api.AssertionFailureBuilder.buildAndThrow(AssertionFailureBuilder.java:132)
	at org.junit.jupiter.api.Assertions.assertEquals(Assertions.java:563)
	at example.PingTest.losesAPacket(PingTest.java:7)
]]></stackTrace>
    </flakyFailure>
  </testcase>
  <testcase name="passes" classname="example.PingTest" time="0.002"/>
  <testcase name="connects(int)[1]" classname="example.PingTest" time="0.021"/>
  <testcase name="connects(int)[2]" classname="example.PingTest" time="0.012">
    <flakyError message="timed out&#10;after 1 s" type="java.io.IOException">
      <stackTrace><![CDATA[java.io.IOException: 
timed out
after 1 s
	at example.PingTest.connects(PingTest.java:9)
]]></stackTrace>
    </flakyError>
  </testcase>
</testsuite>