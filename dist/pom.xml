<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>baton</groupId>
    <artifactId>baton-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>baton-dist</artifactId>
  <name>Baton: distribution</name>
  <description>The baton command: target/baton holds bin and lib, ready to run.</description>
  <properties>
    <module.name>baton.dist</module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-controller</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-importer</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-shadow</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-agent</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-jni</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>baton</groupId>
      <artifactId>baton-protocol</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>org.bouncycastle</excludeGroupIds>
              <excludeArtifactIds>ratis-thirdparty-misc</excludeArtifactIds>
              <outputDirectory>${project.build.directory}/baton/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- For bin/tools/screenshots, which needs Selenium outside a test. -->
            <id>test-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <!-- The launcher takes every jar in lib, so those of an earlier version must go. -->
            <id>empty</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/baton/lib"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>repack</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="time" value="${project.build.outputTimestamp}"/>
                <!-- Without its signatures: a JVM checks them before it takes a class, which is a third of what some commands do. -->
                <property name="signatures" value="META-INF/MANIFEST.MF,META-INF/*.SF,META-INF/*.RSA"/>
                <jar destfile="${project.build.directory}/baton/lib/bouncycastle-${bouncycastle.version}.jar" duplicate="preserve"
                     modificationtime="${time}">
                  <manifest>
                    <attribute name="Created-By" value="Baton"/>
                    <attribute name="Multi-Release" value="true"/>
                  </manifest>
                  <zipfileset src="${org.bouncycastle:bcprov-jdk18on:jar}" excludes="${signatures}"/>
                  <zipfileset src="${org.bouncycastle:bcutil-jdk18on:jar}" excludes="${signatures}"/>
                  <zipfileset src="${org.bouncycastle:bcpkix-jdk18on:jar}" excludes="${signatures}"/>
                </jar>
                <!-- Without gRPC and its copy of Netty, since Baton has its own transport. Closing a Raft log needs netty.util. -->
                <basename property="thirdparty" file="${org.apache.ratis:ratis-thirdparty-misc:jar}"/>
                <zip destfile="${project.build.directory}/baton/lib/${thirdparty}" modificationtime="${time}">
                  <zipfileset src="${org.apache.ratis:ratis-thirdparty-misc:jar}">
                    <include name="org/apache/ratis/thirdparty/com/**"/>
                    <include name="org/apache/ratis/thirdparty/io/netty/util/**"/>
                    <include name="META-INF/LICENSE"/>
                    <include name="META-INF/NOTICE"/>
                    <include name="META-INF/maven/com.google.*/**"/>
                    <include name="META-INF/maven/io.dropwizard.metrics/**"/>
                    <include name="META-INF/maven/io.netty/netty-common/**"/>
                    <include name="META-INF/maven/org.*/**"/>
                  </zipfileset>
                </zip>
                <!-- Beside the jars, so that no start needs room to unpack it. -->
                <unzip src="${net.java.dev.jna:jna:jar}" dest="${project.build.directory}/baton/lib/native">
                  <patternset includes="com/sun/jna/linux-x86-64/*.so,com/sun/jna/linux-aarch64/*.so"/>
                  <regexpmapper from="^com/sun/jna/linux-(.*)$$" to="\1"/>
                </unzip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/baton/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- For bin/package. -->
      <id>package</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>man-page-generator</id>
                <phase>package</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>info.picocli</groupId>
                      <artifactId>picocli-codegen</artifactId>
                      <version>${picocli.version}</version>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/codegen</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
