<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.regent</groupId>
    <artifactId>regent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>
  <artifactId>regent-machines</artifactId>
  <packaging>pom</packaging>
  <name>Regent package</name>
  <description>Regent for machines without containers: a Debian package, and the same files as a tar.gz.</description>

  <dependencies>
    <!-- These dependencies make Maven build the modules first. Their files come from their target directories. -->
    <dependency>
      <groupId>dev.regent</groupId>
      <artifactId>regent-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.regent</groupId>
      <artifactId>regent-writer</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>files</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/files.xml</descriptor>
              </descriptors>
              <finalName>regent-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.14</version>
        <executions>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <verbose>false</verbose>
              <controlDir>${project.basedir}/src/deb</controlDir>
              <deb>${project.build.directory}/regent_${project.version}_all.deb</deb>
              <dataSet>
                <data>
                  <type>archive</type>
                  <src>${project.build.directory}/regent-${project.version}.tar.gz</src>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
