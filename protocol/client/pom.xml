<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>baton</groupId>
    <artifactId>baton-protocol-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>baton-client</artifactId>
  <name>Baton: Slurm client</name>
  <description>Submits and follows jobs on Slurm 22.05 to 26.05, in the controller's own protocol.</description>
  <properties>
    <module.name>baton.client</module.name>
    <doclint>all</doclint>
  </properties>
  <dependencies>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-protocol</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
